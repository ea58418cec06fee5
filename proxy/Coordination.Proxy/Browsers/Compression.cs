using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.ResponseCompression;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;

namespace Coordination.Proxy;

/// <summary>Configures ASP.NET Core's response compression for a proxy. Any thread.</summary>
internal sealed class Compression(IServiceProvider services, IOptions<ResponseCompressionOptions> options)
    : ResponseCompressionProvider(services, options)
{
    /// <summary>A smaller body fits into one packet anyway.</summary>
    private const int BytesMin = 1024;

    /// <summary>Returns the middleware.</summary>
    public static RequestDelegate Wrap(IServiceProvider services, RequestDelegate next)
    {
        var options = new ResponseCompressionOptions
        {
            EnableForHttps = true,
            MimeTypes = [.. ResponseCompressionDefaults.MimeTypes, "image/svg+xml", "application/problem+json", "text/csv"],
        };
        options.Providers.Add(new BrotliCompressionProvider(new BrotliCompressionProviderOptions()));
        options.Providers.Add(new GzipCompressionProvider(new GzipCompressionProviderOptions()));
        return new ResponseCompressionMiddleware(
            context =>
            {
                // YARP does not flush, so the compressor would hold back the parts of a streamed response.
                context.Features.GetRequiredFeature<IHttpResponseBodyFeature>().DisableBuffering();
                return next(context);
            },
            new Compression(services, Options.Create(options))).Invoke;
    }

    /// <inheritdoc/>
    public override bool ShouldCompressResponse(HttpContext context)
    {
        var headers = context.Response.Headers;
        if (headers.ContentLength < BytesMin
            || context.Response.StatusCode is < StatusCodes.Status200OK or StatusCodes.Status204NoContent
                or StatusCodes.Status205ResetContent or StatusCodes.Status304NotModified
            || HeaderUtilities.ContainsCacheDirective(headers.CacheControl, CacheControlHeaderValue.NoTransformString)
            || !base.ShouldCompressResponse(context))
        {
            return false;
        }

        // A strong ETag and byte ranges refer to the bytes that the instance sent.
        if (GetCompressionProvider(context) is not null)
        {
            headers.ETag = headers.ETag is [['"', ..] strong] ? $"W/{strong}" : headers.ETag;
            headers.Remove(HeaderNames.AcceptRanges);
        }

        return true;
    }
}
