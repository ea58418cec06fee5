using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.SecurityToken;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Backups.Places;

/// <summary>A prefix in a bucket of AWS or of another server with S3's protocol. AWS's SDK finds the credentials, and retries.</summary>
internal sealed class S3Place(AmazonS3Client client, string bucket, string prefix) : IBackupPlace
{
    public const string Scheme = "s3://";

    /// <summary>The region that servers other than AWS expect by default.</summary>
    private const string DefaultRegion = "us-east-1";

    /// <summary>S3 accepts 10,000 parts, so a file can have 156 GiB.</summary>
    private const long PartBytes = 16 << 20;

    /// <summary>The time without progress after which an operation fails. The SDK has no such limit.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan AbortTimeMax = TimeSpan.FromSeconds(5);

    public string Address { get; } = $"{Scheme}{bucket}/{prefix}".TrimEnd('/');

    /// <param name="address">The place, as s3://BUCKET/PREFIX.</param>
    /// <param name="endpoint">The URL of the server; empty for AWS.</param>
    /// <param name="region">The region; empty for the default.</param>
    /// <exception cref="CommandException">An argument is invalid.</exception>
    /// <remarks>
    /// To assume a role, the SDK creates a client of STS by reflection, so a native program must keep these constructors. A registered
    /// factory would not work for profiles, because it does not get their source credentials.
    /// </remarks>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceConfig))]
    public static S3Place Open(string address, string endpoint, string region)
    {
        var parts = address[Scheme.Length..].TrimEnd('/').Split('/', 2);
        if (parts[0].Length == 0 || !parts[0].All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_'))
        {
            throw CommandException.BadArguments($"{address} has no valid bucket; write s3://BUCKET/PREFIX");
        }

        try
        {
            return new S3Place(new AmazonS3Client(Configure(endpoint, region)), parts[0], parts.Length > 1 ? $"{parts[1]}/" : "");
        }
        catch (AmazonClientException failure)
        {
            throw CommandException.BadArguments($"{address} cannot be used: {failure.Message} Check --s3-region and the credentials.");
        }
    }

    public async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
    {
        List<string> names = [];
        var request = new ListObjectsV2Request { BucketName = bucket, Prefix = prefix, Delimiter = "/" };
        await RunAsync("list", "", async silence =>
        {
            await foreach (var page in client.Paginators.ListObjectsV2(request).Responses.WithCancellation(silence.Token))
            {
                names.AddRange(page.S3Objects?.Select(file => file.Key[prefix.Length..]) ?? []);
                silence.CancelAfter(SilenceMax);
            }
        }, cancellationToken);
        return names;
    }

    public Task UploadAsync(string path, string name, CancellationToken cancellationToken) =>
        RunAsync("write", name, async silence =>
        {
            void OnProgress(object? sender, StreamTransferProgressArgs progress) => silence.CancelAfter(SilenceMax);
            var length = new FileInfo(path).Length;
            if (length > PartBytes)
            {
                await UploadPartsAsync(path, prefix + name, OnProgress, silence.Token);
                return;
            }

            var request = new PutObjectRequest
            {
                BucketName = bucket,
                Key = prefix + name,
                FilePath = path,
                UseChunkEncoding = false,
                MD5Digest = ComputeDigest(path, 0, length),
            };
            request.StreamTransferProgress += OnProgress;
            await client.PutObjectAsync(request, silence.Token);
        }, cancellationToken);

    public Task DownloadAsync(string name, Stream target, CancellationToken cancellationToken) =>
        RunAsync("read", name, async silence =>
        {
            using var response = await client.GetObjectAsync(bucket, prefix + name, silence.Token);
            var buffer = new byte[64 * 1024];
            while (await response.ResponseStream.ReadAsync(buffer, silence.Token) is > 0 and var count)
            {
                await target.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
                silence.CancelAfter(SilenceMax);
            }
        }, cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        RunAsync("delete", name, silence => client.DeleteObjectAsync(bucket, prefix + name, silence.Token), cancellationToken);

    public void Dispose() => client.Dispose();

    private static AmazonS3Config Configure(string endpoint, string region)
    {
        if (endpoint.Length == 0)
        {
            return region.Length > 0 ? new() { RegionEndpoint = RegionEndpoint.GetBySystemName(region) } : new();
        }

        if (!Uri.TryCreate(endpoint, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            throw CommandException.BadArguments($"--s3-endpoint={endpoint} is not a URL; write it like https://minio.example.com:9000");
        }

        // Many servers have no host names for buckets, and do not know AWS's newer checksums. Each upload is read back anyway.
        return new AmazonS3Config
        {
            ServiceURL = endpoint,
            AuthenticationRegion = region.Length > 0 ? region : Environment.GetEnvironmentVariable("AWS_REGION") ?? DefaultRegion,
            ForcePathStyle = true,
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
    }

    /// <summary>Returns the header Content-MD5. A bucket with Object Lock needs a checksum, and every server knows this one.</summary>
    private static string ComputeDigest(string path, long position, long length)
    {
        using var file = File.OpenRead(path);
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        file.Position = position;
        var buffer = new byte[64 * 1024];
        for (var rest = length; rest > 0; rest -= buffer.Length)
        {
            var part = buffer.AsSpan(0, (int)Math.Min(rest, buffer.Length));
            file.ReadExactly(part);
            digest.AppendData(part);
        }

        return Convert.ToBase64String(digest.GetHashAndReset());
    }

    /// <summary>Uploads a large file. The SDK's TransferUtility uses AWS's chunked encoding, which some servers do not decode.</summary>
    private async Task UploadPartsAsync(
        string path, string key, EventHandler<StreamTransferProgressArgs> onProgress, CancellationToken cancellationToken)
    {
        var upload = (await client.InitiateMultipartUploadAsync(bucket, key, cancellationToken)).UploadId;
        try
        {
            var end = new CompleteMultipartUploadRequest { BucketName = bucket, Key = key, UploadId = upload, PartETags = [] };
            for ((var position, var length) = (0L, new FileInfo(path).Length); position < length; position += PartBytes)
            {
                var size = Math.Min(PartBytes, length - position);
                var part = new UploadPartRequest
                {
                    BucketName = bucket,
                    Key = key,
                    UploadId = upload,
                    PartNumber = end.PartETags.Count + 1,
                    FilePath = path,
                    FilePosition = position,
                    PartSize = size,
                    UseChunkEncoding = false,
                    MD5Digest = ComputeDigest(path, position, size),
                };
                part.StreamTransferProgress += onProgress;
                end.AddPartETags(await client.UploadPartAsync(part, cancellationToken));
            }

            await client.CompleteMultipartUploadAsync(end, cancellationToken);
        }
        catch
        {
            // The parts would take space in the bucket without being listed. The caller gets the first failure.
            using var limit = new CancellationTokenSource(AbortTimeMax);
            Task abort = client.AbortMultipartUploadAsync(bucket, key, upload, limit.Token);
            await abort.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private async Task RunAsync(string verb, string name, Func<CancellationTokenSource, Task> run, CancellationToken cancellationToken)
    {
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        silence.CancelAfter(SilenceMax);
        try
        {
            await run(silence);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested && failure
            is AmazonServiceException or AmazonClientException or HttpRequestException or OperationCanceledException or TimeoutException
            or InvalidOperationException)
        {
            // The SDK reports an unreadable file with a web identity as an invalid operation.
            var reason = failure is OperationCanceledException ? "The server does not respond" : failure.Message.TrimEnd('.');
            throw new IOException(
                $"Cannot {verb} {Address}/{name}: {reason}. Check the bucket, --s3-endpoint and the credentials.", failure);
        }
    }
}
