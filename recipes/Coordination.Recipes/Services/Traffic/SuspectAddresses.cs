using System.Net;

namespace Coordination.Recipes;

/// <summary>
/// A registration outlives a crash until its lease ends, and another process can get its address in that time. So after a failed connection
/// or a competing claim, a service does not use the address until it renews its lease or registers there again. A probe would prove
/// nothing, because the other process responds. It has no clock: callers pass a monotonic time. Not thread-safe.
/// </summary>
internal sealed class SuspectAddresses
{
    /// <summary>Ends a suspicion without a proof, which a long lease or an outage of the cluster delays. Twice the default TTL.</summary>
    public static readonly TimeSpan SuspicionMax = TimeSpan.FromSeconds(30);

    /// <summary>After a false claim, claims are ignored for this multiple of its duration, so they cannot evict an instance.</summary>
    private const int ClaimPauseFactor = 10;

    /// <summary>Limits the memory while DNS is down. Further host names are only compared as text.</summary>
    private const int LookupsMax = 100_000;

    private readonly Dictionary<string, ILookup<HostPort, ServiceInstance>> _services = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<HostPort, Dictionary<string, Tenant>> _addresses = [];
    private readonly HashSet<Tenant> _suspects = [];

    /// <summary>The tenants that are registered with a host name, by the IP addresses of that name.</summary>
    private readonly Dictionary<HostPort, HashSet<Tenant>> _aliases = [];
    private List<AddressClaim> _lookups = [];

    public bool IsEmpty => _suspects.Count == 0;

    public bool HasLookups => _lookups.Count > 0;

    /// <summary>Gets the leases whose renewal would end a suspicion.</summary>
    public IEnumerable<LeaseId> Leases =>
        _suspects.SelectMany(static tenant => tenant.Instances).Select(static instance => instance.Lease).Distinct();

    /// <summary>Returns why a service must not use an address; null if it may.</summary>
    public SuspicionCause? Find(string service, HostPort address) => FindTenant(service, address)?.Cause;

    /// <summary>Returns when a current suspicion began.</summary>
    public TimeSpan GetStart(string service, HostPort address) => _addresses[address][service].Since;

    /// <summary>Returns whether a service has a usable instance that is not suspect.</summary>
    public bool HasAlternative(string service) => _services.TryGetValue(service, out var addresses)
        && addresses.SelectMany(static instances => instances)
            .Any(one => InstanceFilter.Usable.Matches(one) && HostPort.AllOf(one).All(address => Find(service, address) is null));

    /// <summary>Replaces the registrations of a service.</summary>
    /// <param name="service">The service.</param>
    /// <param name="instances">All its instances.</param>
    /// <param name="areNew">False for a first read, which does not show who came last. Then all rivals with leases are suspect.</param>
    /// <param name="now">The time.</param>
    public void Update(string service, IEnumerable<ServiceInstance> instances, bool areNew, TimeSpan now)
    {
        var current = instances.Where(static one => !one.IsUnconfirmed).SelectMany(HostPort.AllOf, static (one, address) => (one, address))
            .ToLookup(static pair => pair.address, static pair => pair.one);
        _services.Remove(service, out var before);
        foreach (var left in before?.Where(address => !current.Contains(address.Key)) ?? [])
        {
            // A suspicion outlasts the registration, because a request may have chosen the instance already.
            var tenant = _addresses[left.Key][service];
            tenant.Instances = [];
            RemoveIfUnused(tenant);
        }

        foreach (var registered in current)
        {
            _services[service] = current;
            var tenant = GetTenant(service, registered.Key);
            var added = registered.ExceptBy(tenant.Instances.Select(static one => one.Lease), static one => one.Lease).ToList();
            tenant.Instances = [.. registered];
            if (added.Count > 0)
            {
                Clear(tenant);
                tenant.IgnoresClaimsUntil = TimeSpan.MinValue;
                Register(new AddressClaim(service, tenant.Address, areNew ? added : added.FindAll(HasLease), areNew), now);
            }
        }
    }

    /// <summary>Records a new registration of a service that the caller does not use.</summary>
    public void Claim(ServiceInstance instance, TimeSpan now)
    {
        foreach (var address in HostPort.AllOf(instance).Where(address => _addresses.Keys.Any(used => used.Port == address.Port)))
        {
            Register(new AddressClaim(instance.Service, address, [instance], IsNew: true), now);
        }
    }

    /// <summary>Returns the new registrations with host names. The caller resolves them, and calls <see cref="Resolve"/>.</summary>
    public List<AddressClaim> TakeLookups()
    {
        (var lookups, _lookups) = (_lookups, []);
        return lookups;
    }

    /// <summary>Lets a registration with a host name compete with all others at the IP addresses of that name.</summary>
    public void Resolve(AddressClaim lookup, IEnumerable<IPAddress> hosts, TimeSpan now)
    {
        HostPort[] addresses = [.. hosts.Select(host => lookup.Address with { Host = host.ToString() }).Distinct()];
        if (FindTenant(lookup.Service, lookup.Address) is { } tenant)
        {
            SetAliases(tenant, addresses);
        }

        Array.ForEach(addresses, address => Claim(lookup, address, now));
    }

    /// <summary>Records that an address did not accept a connection.</summary>
    public void Suspect(string service, HostPort address, SuspicionCause cause, TimeSpan now)
    {
        // A registration without a lease could never prove that it is alive.
        if (FindTenant(service, address) is { } tenant && Array.TrueForAll(tenant.Instances, HasLease))
        {
            (tenant.Cause, tenant.Since) = (cause, now);
            _suspects.Add(tenant);
        }
    }

    /// <summary>Records that a lease was renewed after a certain time.</summary>
    public void Confirm(LeaseId lease, TimeSpan after, TimeSpan now) => Acquit(
        tenant => tenant.Since <= after && Array.Exists(tenant.Instances, one => one.Lease == lease), now);

    /// <summary>Ends suspicions after <see cref="SuspicionMax"/>. A failed connection together with a claim needs a proof.</summary>
    public void Expire(TimeSpan now) => Acquit(tenant => now - tenant.Since >= SuspicionMax && !tenant.NeedsProof, now);

    private static bool HasLease(ServiceInstance instance) => instance.Lease != LeaseId.None;

    private static bool IsSameProcess(ServiceInstance one, ServiceInstance other) =>
        one.Lease == other.Lease || (UniqueId.FindProcess(one) is { } process && process == UniqueId.FindProcess(other));

    private void Register(AddressClaim claim, TimeSpan now)
    {
        Claim(claim, claim.Address, now);
        if (_lookups.Count < LookupsMax && Uri.CheckHostName(claim.Address.Host) == UriHostNameType.Dns)
        {
            _lookups.Add(claim);
        }
    }

    private void Claim(AddressClaim claim, HostPort address, TimeSpan now)
    {
        var rivals = (_addresses.GetValueOrDefault(address)?.Values.AsEnumerable() ?? []).Concat(_aliases.GetValueOrDefault(address) ?? [])
            .Where(tenant => !tenant.Service.Equals(claim.Service, StringComparison.OrdinalIgnoreCase)).ToList();
        rivals.ForEach(rival => Contest(rival, claim.Instances, now));
        if (!claim.IsNew && FindTenant(claim.Service, claim.Address) is { } own)
        {
            Contest(own, [.. rivals.SelectMany(static rival => rival.Instances).Where(HasLease)], now);
        }
    }

    private void SetAliases(Tenant tenant, HostPort[] aliases)
    {
        foreach (var alias in tenant.Aliases)
        {
            if (_aliases.TryGetValue(alias, out var tenants) && tenants.Remove(tenant) && tenants.Count == 0)
            {
                _aliases.Remove(alias);
            }
        }

        foreach (var alias in tenant.Aliases = aliases)
        {
            (_aliases[alias] = _aliases.GetValueOrDefault(alias) ?? []).Add(tenant);
        }
    }

    private void Contest(Tenant tenant, List<ServiceInstance> claims, TimeSpan now)
    {
        if (claims.Count == 0 || claims.Exists(claim => Array.Exists(tenant.Instances, one => IsSameProcess(one, claim))))
        {
            return;
        }

        if (tenant.Cause is null && now >= tenant.IgnoresClaimsUntil)
        {
            Suspect(tenant.Service, tenant.Address, SuspicionCause.Claimed, now);
        }

        tenant.HasRival = tenant.Cause is not null;
    }

    private void Acquit(Func<Tenant, bool> isOver, TimeSpan now)
    {
        foreach (var tenant in _suspects.Where(isOver).ToList())
        {
            if (tenant.Cause == SuspicionCause.Claimed)
            {
                tenant.IgnoresClaimsUntil = now + ((now - tenant.Since) * ClaimPauseFactor);
            }

            Clear(tenant);
            RemoveIfUnused(tenant);
        }
    }

    private void Clear(Tenant tenant)
    {
        (tenant.Cause, tenant.HasRival) = (null, false);
        _suspects.Remove(tenant);
    }

    private Tenant? FindTenant(string service, HostPort address) => _addresses.GetValueOrDefault(address)?.GetValueOrDefault(service);

    private Tenant GetTenant(string service, HostPort address)
    {
        var tenants = _addresses[address] = _addresses.GetValueOrDefault(address) ?? new(StringComparer.OrdinalIgnoreCase);
        return tenants[service] = tenants.GetValueOrDefault(service) ?? new Tenant(service, address);
    }

    private void RemoveIfUnused(Tenant tenant)
    {
        if (tenant is not { Instances: [], Cause: null })
        {
            return;
        }

        SetAliases(tenant, []);
        var tenants = _addresses[tenant.Address];
        if (tenants.Remove(tenant.Service) && tenants.Count == 0)
        {
            _addresses.Remove(tenant.Address);
        }
    }

    /// <summary>The registrations of one service at one address.</summary>
    private sealed class Tenant(string service, HostPort address)
    {
        public string Service => service;

        public HostPort Address => address;

        public ServiceInstance[] Instances { get; set; } = [];

        /// <summary>Gets or sets the IP addresses of its host name.</summary>
        public HostPort[] Aliases { get; set; } = [];

        public SuspicionCause? Cause { get; set; }

        /// <summary>Gets or sets a value that indicates whether another process has claimed the address during the suspicion.</summary>
        public bool HasRival { get; set; }

        public bool NeedsProof => HasRival && Cause != SuspicionCause.Claimed && Instances.Length > 0;

        public TimeSpan Since { get; set; }

        public TimeSpan IgnoresClaimsUntil { get; set; }
    }
}
