using System.Text.Json;
using Coordination.Api.Admission;
using Coordination.Client;
using Coordination.Partitioning.Memory;
using Coordination.Protocol.V1;
using Coordination.Recipes;
using Google.Protobuf.Collections;
using Grpc.Core;
using Proto = Coordination.Protocol.V1;

namespace Coordination.Api.Recipes;

/// <summary>
/// The service <c>coordination.v1.Configuration</c>: <see cref="ConfigurationDocument"/> for clients without the library. From any thread.
/// </summary>
internal sealed class DocumentService(CoordinationClient client)
{
    public async ValueTask<PutDocumentResponse> PutAsync(PutDocumentRequest request)
    {
        var document = DocumentOf(request.Name);
        if (request.ContentCase == PutDocumentRequest.ContentOneofCase.None)
        {
            throw RequestField.Refuse("text", "is missing, and body too");
        }

        var content = Content.Read(request.Text, request.Body);
        var version = await RecipeErrors.RunAsync(async () => request.HasExpectedVersion
            ? await document.ReplaceAsync(content, await ReadExpectedAsync(document, request).ConfigureAwait(false)).ConfigureAwait(false)
            : await document.PublishAsync(content).ConfigureAwait(false)).ConfigureAwait(false);
        return new PutDocumentResponse { Version = version };
    }

    public async ValueTask<DocumentVersion> GetAsync(GetDocumentRequest request)
    {
        var document = DocumentOf(request.Name);
        var labels = request.Labels.ToDictionary();
        var found = await RecipeErrors.RunAsync(async () =>
            await document.FindAsync(labels).ConfigureAwait(false)
            ?? await FindEarlierAsync(request.Name, labels).ConfigureAwait(false)).ConfigureAwait(false);
        return found is not null ? ToMessage(found) : throw new RpcException(RecipeErrors.NothingPublished);
    }

    public async ValueTask<GetHistoryResponse> GetHistoryAsync(GetHistoryRequest request)
    {
        var document = DocumentOf(request.Name);
        return await RecipeErrors.RunAsync(async () =>
        {
            // The state is read first, so that the version it names is among the versions that are read next.
            var state = await document.GetStateAsync(CancellationToken.None).ConfigureAwait(false);
            var versions = await document.GetHistoryAsync().ConfigureAwait(false);
            return new GetHistoryResponse
            {
                Current = state.Current,
                Gray = state.Gray is { } gray ? ToMessage(gray) : null,
                Versions = { versions.Select(ToMessage) },
            };
        }).ConfigureAwait(false);
    }

    public async ValueTask<RollbackResponse> RollbackAsync(RollbackRequest request)
    {
        var document = DocumentOf(request.Name);
        if (request.Version <= 0)
        {
            throw RequestField.Refuse("version", "is not above 0");
        }

        try
        {
            var version = await RecipeErrors.RunAsync(() => document.RollBackAsync(request.Version)).ConfigureAwait(false);
            return new RollbackResponse { Version = version };
        }
        catch (ArgumentOutOfRangeException)
        {
            throw new RpcException(RecipeErrors.NoVersion);
        }
    }

    public async ValueTask<SetGrayReleaseResponse> SetGrayReleaseAsync(SetGrayReleaseRequest request)
    {
        var document = DocumentOf(request.Name);
        if (request.ContentCase == SetGrayReleaseRequest.ContentOneofCase.None)
        {
            throw RequestField.Refuse("text", "is missing, and body too");
        }

        var labels = ReadLabels(request.Labels);
        var content = Content.Read(request.Text, request.Body);
        var version = await RecipeErrors.RunAsync(() => document.SetGrayReleaseAsync(content, labels)).ConfigureAwait(false);
        return new SetGrayReleaseResponse { Version = version };
    }

    public async ValueTask<PromoteGrayReleaseResponse> PromoteGrayReleaseAsync(PromoteGrayReleaseRequest request)
    {
        var document = DocumentOf(request.Name);
        try
        {
            var version = await RecipeErrors.RunAsync(() => document.PromoteGrayReleaseAsync()).ConfigureAwait(false);
            return new PromoteGrayReleaseResponse { Version = version };
        }
        catch (InvalidOperationException)
        {
            throw new RpcException(RecipeErrors.NoGrayRelease);
        }
    }

    public async ValueTask<ClearGrayReleaseResponse> ClearGrayReleaseAsync(ClearGrayReleaseRequest request)
    {
        var document = DocumentOf(request.Name);
        var version = await RecipeErrors.RunAsync(() => document.ClearGrayReleaseAsync()).ConfigureAwait(false);
        return new ClearGrayReleaseResponse { Version = version };
    }

    public ValueTask<ExplainRouteResponse> ExplainRouteAsync(ExplainRouteRequest request) =>
        new(RecipeErrors.RunAsync(() => RouteExplainer.ExplainAsync(client.Root, request)));

    /// <summary>Streams the version that an instance has to use, and every later one, until the caller cancels.</summary>
    public Task WatchAsync(GetDocumentRequest request, IServerStreamWriter<DocumentVersion> responses, CancellationToken cancellationToken)
    {
        var instance = request.InstanceId.Length > 0 ? RequestField.Name(request.InstanceId, "instance_id") : null;
        var document = DocumentOf(request.Name, instance);
        return RecipeErrors.RunAsync(async () =>
        {
            var labels = request.Labels.ToDictionary();
            using var kept = CallMemory.Current?.OpenWatch(0);
            await foreach (var version in document.WatchAsync(labels, cancellationToken).ConfigureAwait(false))
            {
                // The watch keeps its last version. A small one fits into the memory of the waiting call.
                if (kept?.Require(Math.Max(0, version.Content.Bytes.Length - Cost.RecipeWaitBytes)) is { } refusal)
                {
                    throw EtcdErrors.Refuse(refusal);
                }

                await responses.WriteAsync(ToMessage(version), cancellationToken).ConfigureAwait(false);
            }

            return true;
        });
    }

    private static Dictionary<string, IReadOnlyList<string>> ReadLabels(MapField<string, LabelValues> labels)
    {
        if (labels.Count == 0)
        {
            throw RequestField.Refuse("labels", "is missing: everybody would see the version");
        }

        return labels.ToDictionary(
            static label => label.Key,
            static label => label.Value.Values.Count > 0
                ? (IReadOnlyList<string>)[.. label.Value.Values]
                : throw RequestField.Refuse("labels", $"{label.Key} has no values: nobody would see the version"));
    }

    private static DocumentVersion ToMessage(ConfigurationVersion version)
    {
        var message = new DocumentVersion { Version = version.Number };
        Content.Write(version.Content, text => message.Text = text, body => message.Body = body);
        return message;
    }

    private static Proto.GrayRelease ToMessage(Coordination.Recipes.GrayRelease gray) => new()
    {
        Version = gray.Version,
        Labels = { gray.Labels.ToDictionary(static label => label.Key, static label => new LabelValues { Values = { label.Value } }) },
    };

    /// <summary>
    /// Returns the expected version of the document that is replaced. A caller that has read a document of an earlier proxy expects its
    /// version, and publishes the first version under the name.
    /// </summary>
    private async Task<long> ReadExpectedAsync(ConfigurationDocument document, PutDocumentRequest request)
    {
        var isNew = request.ExpectedVersion != 0
            && (await document.GetStateAsync(CancellationToken.None).ConfigureAwait(false)).Current == 0;
        var earlier = isNew ? await FindEarlierAsync(request.Name, []).ConfigureAwait(false) : null;
        if (earlier is null)
        {
            return request.ExpectedVersion;
        }

        return earlier.Number == request.ExpectedVersion
            ? 0
            : throw new VersionMismatchException(request.ExpectedVersion, earlier.Number);
    }

    /// <summary>
    /// Finds a document that was published for an earlier proxy, which read it at <c>NAME/...</c>. Other keys can be there too; they are no
    /// documents.
    /// </summary>
    private async Task<ConfigurationVersion?> FindEarlierAsync(string name, Dictionary<string, string> labels)
    {
        try
        {
            return await new ConfigurationDocument(client.Root, name).FindAsync(labels).ConfigureAwait(false);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private ConfigurationDocument DocumentOf(string name, string? instance = null) =>
        new(client.Root, NamedConfiguration.Prefix + RequestField.Name(name, "name")) { InstanceId = instance };
}
