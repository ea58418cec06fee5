using Coordination.Caching;

namespace Coordination.AspNetCore;

/// <summary>A write was not sent, because its <see cref="SizeLimit"/> is reached.</summary>
internal sealed class SizeLimitException(SizeLimit limit) : IOException(limit.Refusal);
