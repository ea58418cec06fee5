namespace Coordination.Proxy;

/// <summary>Error types of the header <c>Proxy-Status</c> (RFC 9209, section 2.3).</summary>
internal static class ProxyError
{
    public const string DestinationNotFound = "destination_not_found";
    public const string DestinationUnavailable = "destination_unavailable";
    public const string NameNotResolved = "dns_error";
    public const string ConnectionRefused = "connection_refused";
    public const string ConnectionTimeout = "connection_timeout";
    public const string ConnectionTerminated = "connection_terminated";
    public const string LimitReached = "connection_limit_reached";
    public const string Tls = "tls_protocol_error";
    public const string RequestError = "http_request_error";
    public const string RequestDenied = "http_request_denied";
    public const string ResponseIncomplete = "http_response_incomplete";
    public const string ResponseHeadersTooLong = "http_response_header_section_size";
    public const string ResponseTimeout = "http_response_timeout";
    public const string UpgradeFailed = "http_upgrade_failed";
    public const string Protocol = "http_protocol_error";
    public const string Configuration = "proxy_configuration_error";
}
