namespace Coordination.Programs;

/// <summary>
/// The sections of a reply that have records, in their order. The value is the index of the section's count in the header.
/// </summary>
internal enum DnsSection
{
    None = 0,
    Answer = 1,
    Authority = 2,
    Additional = 3,
}
