using Coordination.Server;

namespace Coordination.Orleans.Embedded;

/// <summary>The options of a store inside the processes of an application.</summary>
public sealed class EmbeddedCoordinationOptions
{
    /// <summary>Gets or sets the folder for this process's copy of the data. It must survive restarts.</summary>
    /// <value>The default is <c>coordination</c> in the working directory.</value>
    public string DataDirectory { get; set; } = "coordination";

    /// <summary>
    /// Gets or sets the URL at which the other processes reach the store of this one, such as <c>http://10.0.0.1:2380</c>. The port must
    /// differ from those of Orleans.
    /// </summary>
    /// <value>The default is null: a single process.</value>
    public Uri? Address { get; set; }

    /// <summary>
    /// Gets the <see cref="Address"/> of each process that forms a new cluster, in all of them the same. A process whose own address is not
    /// in the list joins the running cluster of these processes, where it was added before. If the members have moved with their data
    /// directories, list the new addresses of the other members only.
    /// </summary>
    public IList<Uri> InitialMembers { get; } = [];

    /// <summary>
    /// Gets URLs at which a starting process finds the cluster, in all processes the same. With seeds instead of
    /// <see cref="InitialMembers"/>, any number of processes can run, and the cluster chooses its members among them. Together, the seeds
    /// must lead to the <see cref="Address"/> of at least one member. Each address of a host name is asked.
    /// </summary>
    /// <remarks>
    /// A process that finds no cluster waits. It creates a cluster only if its <see cref="DataDirectory"/> contains a file named
    /// <c>create-cluster</c>, which it then deletes.
    /// </remarks>
    public IList<Uri> Seeds { get; } = [];

    /// <summary>Gets or sets a function that returns further <see cref="Seeds"/>. It is called whenever the process searches.</summary>
    /// <value>The default is null.</value>
    public Func<CancellationToken, Task<IEnumerable<Uri>>>? FindSeeds { get; set; }

    /// <summary>
    /// Gets or sets a value that indicates whether this process can become a member. A process that cannot needs <see cref="Seeds"/>, and
    /// uses neither <see cref="DataDirectory"/> nor <see cref="Address"/>.
    /// </summary>
    /// <value>The default is true.</value>
    public bool HasDataDirectory { get; set; } = true;

    /// <summary>Gets or sets the number of members that a cluster with <see cref="Seeds"/> chooses: 3 or 5.</summary>
    /// <value>The default is 3.</value>
    public int Voters { get; set; } = 3;

    /// <summary>Gets or sets the zone of this process. A cluster with <see cref="Seeds"/> spreads its members over zones.</summary>
    /// <value>The default is null: the process shares its zone with no other.</value>
    public string? Zone { get; set; }

    /// <summary>
    /// Gets or sets the name of the machine. Within the zones, a cluster with <see cref="Seeds"/> spreads its members over machines. In a
    /// container, set it to the name of the host.
    /// </summary>
    /// <value>The default is <see cref="Environment.MachineName"/>.</value>
    public string Machine { get; set; } = Environment.MachineName;

    /// <summary>Gets or sets the time after which a cluster with <see cref="Seeds"/> replaces a member that does not respond.</summary>
    /// <value>The default is 15 seconds, and the minimum is 2 seconds.</value>
    public TimeSpan ReplaceAfter { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Gets or sets a function that changes the other options of the store, for example TLS between the processes, or URLs at which
    /// <c>coordctl</c> can connect.
    /// </summary>
    /// <value>The default is null.</value>
    public Func<NodeOptions, NodeOptions>? ConfigureNode { get; set; }

    /// <summary>
    /// Gets or sets the number of partitions over which new states of grains are spread, up to 64. The cluster records the number once, and
    /// ignores later changes. Partitions on the same members raise the space for states, but make writes slower.
    /// </summary>
    /// <value>The default is 0: the states stay in the default partition, unless the cluster has recorded a number.</value>
    public int StatePartitions { get; set; }

    /// <summary>Gets a value that indicates whether the cluster chooses its members itself.</summary>
    internal bool HasSeeds => Seeds.Count > 0 || FindSeeds is not null;
}
