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
    /// in the list joins the running cluster of these processes, where it was added before. Later starts use the addresses in the data
    /// directory.
    /// </summary>
    public IList<Uri> InitialMembers { get; } = [];

    /// <summary>
    /// Gets or sets a function that changes the other options of the store, for example TLS between the processes, or URLs at which
    /// <c>coordctl</c> can connect.
    /// </summary>
    /// <value>The default is null.</value>
    public Func<NodeOptions, NodeOptions>? ConfigureNode { get; set; }

    /// <summary>
    /// Gets or sets the number of partitions over which new states of grains are spread, up to 64. The cluster records the number once, and
    /// ignores later changes. With 0, the states stay in the default partition, where earlier releases can read them.
    /// </summary>
    /// <value>The default is 3.</value>
    public int StatePartitions { get; set; } = 3;
}
