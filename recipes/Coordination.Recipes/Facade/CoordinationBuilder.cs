using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;
using Coordination.Client.Hosting;
using Coordination.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Coordination.Client;

/// <summary>
/// Adds the parts of an application that use the host's client. Get it from <c>services.AddCoordination()</c>. Each <c>Add</c> method
/// returns the settings of its part, to configure them in code or bind them to configuration. It throws an
/// <see cref="ArgumentException"/> if the host already has such a part with that name.
/// </summary>
public sealed class CoordinationBuilder
{
    internal CoordinationBuilder(IServiceCollection services) => Services = services;

    /// <summary>Gets the host's services.</summary>
    public IServiceCollection Services { get; }

    /// <summary>Changes the settings of the client, after those from configuration were read.</summary>
    /// <param name="configure">Fills the settings.</param>
    public CoordinationBuilder Configure(Action<CoordinationSettings> configure)
    {
        Services.Configure(configure);
        return this;
    }

    /// <summary>Keeps an instance of a service registered while the host serves, with the address of the host's web server.</summary>
    /// <param name="name">The name, which is also that of the settings.</param>
    public OptionsBuilder<ServiceRegistrationSettings> AddServiceRegistration(string name) => Services.AddServiceRegistration(name);

    /// <summary>
    /// Runs work in one process at a time. If that process crashes or stops, another one takes over. Work that returns without being
    /// cancelled is done, and does not start again in this process.
    /// </summary>
    /// <param name="name">The name, which is also that of the settings.</param>
    /// <param name="work">The work, with the services of a new scope. It must stop when its token is cancelled.</param>
    public OptionsBuilder<LeaderServiceSettings> AddLeaderService(
        string name, Func<IServiceProvider, Leadership, CancellationToken, Task> work) => Services.AddLeaderService(name, work);

    /// <summary>Runs the work of a class in one process at a time.</summary>
    /// <typeparam name="TWork">The work. It is registered as a scoped service.</typeparam>
    /// <param name="name">The name, which is also that of the settings.</param>
    public OptionsBuilder<LeaderServiceSettings> AddLeaderService<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(string name)
        where TWork : class, ILeaderWork => Services.AddLeaderService<TWork>(name);

    /// <summary>Divides work into shards, and spreads them evenly over the processes. Each shard has one owner at a time.</summary>
    /// <param name="name">The name, which is also that of the settings.</param>
    /// <param name="shards">The number of shards, from 1 to 1,024.</param>
    /// <param name="work">The work of one shard, with the services of a new scope. It must stop when its token is cancelled.</param>
    public OptionsBuilder<ShardedServiceSettings> AddShardedService(
        string name, int shards, Func<IServiceProvider, Shard, CancellationToken, Task> work) =>
        Services.AddShardedService(name, shards, work);

    /// <summary>Divides the work of a class into shards, and spreads them evenly over the processes.</summary>
    /// <typeparam name="TWork">The work. It is registered as a scoped service.</typeparam>
    /// <param name="name">The name, which is also that of the settings.</param>
    /// <param name="shards">The number of shards, from 1 to 1,024.</param>
    public OptionsBuilder<ShardedServiceSettings> AddShardedService<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(string name, int shards)
        where TWork : class, IShardWork => Services.AddShardedService<TWork>(name, shards);

    /// <summary>Runs work on a schedule. Each run starts in only one of the processes that have the job.</summary>
    /// <param name="name">The name, which is also that of the settings.</param>
    /// <param name="schedule">A cron expression such as <c>0 2 * * *</c>, or an interval such as <c>00:15:00</c>.</param>
    /// <param name="work">The work, with the services of a new scope. It must stop when its token is cancelled.</param>
    public OptionsBuilder<ScheduledJobSettings> AddScheduledJob(
        string name, string schedule, Func<IServiceProvider, ScheduledRun, CancellationToken, Task> work) =>
        Services.AddScheduledJob(name, schedule, work);

    /// <summary>Runs the work of a class on a schedule.</summary>
    /// <typeparam name="TWork">The work. It is registered as a scoped service.</typeparam>
    /// <param name="name">The name, which is also that of the settings.</param>
    /// <param name="schedule">A cron expression such as <c>0 2 * * *</c>, or an interval such as <c>00:15:00</c>.</param>
    public OptionsBuilder<ScheduledJobSettings> AddScheduledJob<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(string name, string schedule)
        where TWork : class, IScheduledWork => Services.AddScheduledJob<TWork>(name, schedule);

    /// <summary>Adds a <see cref="DistributedQueue{T}"/>, with which classes enqueue messages as JSON.</summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <param name="name">The name, which is also that of the settings.</param>
    [RequiresUnreferencedCode(MessageJson.Reflection)]
    [RequiresDynamicCode(MessageJson.Reflection)]
    public OptionsBuilder<DistributedQueueSettings> AddDistributedQueue<T>(string name) => Services.AddDistributedQueue<T>(name);

    /// <summary>Adds a <see cref="DistributedQueue{T}"/> with a source-generated JSON format.</summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <param name="name">The name, which is also that of the settings.</param>
    /// <param name="format">The JSON format, such as <c>ShopJson.Default.Order</c>.</param>
    public OptionsBuilder<DistributedQueueSettings> AddDistributedQueue<T>(string name, JsonTypeInfo<T> format) =>
        Services.AddDistributedQueue(name, format);

    /// <summary>
    /// Processes the JSON messages of a queue. When the work returns, the message is deleted. When it fails or is cancelled, the message is
    /// delivered again.
    /// </summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <param name="name">The name, which is also that of the settings.</param>
    /// <param name="work">The work, with the services of a new scope. It must stop when its token is cancelled.</param>
    [RequiresUnreferencedCode(MessageJson.Reflection)]
    [RequiresDynamicCode(MessageJson.Reflection)]
    public OptionsBuilder<DistributedQueueSettings> AddQueueConsumer<T>(
        string name, Func<IServiceProvider, T, CancellationToken, Task> work) => Services.AddQueueConsumer(name, work);

    /// <summary>Processes the messages of a queue, with a source-generated JSON format.</summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <param name="name">The name, which is also that of the settings.</param>
    /// <param name="format">The JSON format, such as <c>ShopJson.Default.Order</c>.</param>
    /// <param name="work">The work, with the services of a new scope. It must stop when its token is cancelled.</param>
    public OptionsBuilder<DistributedQueueSettings> AddQueueConsumer<T>(
        string name, JsonTypeInfo<T> format, Func<IServiceProvider, T, CancellationToken, Task> work) =>
        Services.AddQueueConsumer(name, format, work);

    /// <summary>Processes the JSON messages of a queue with a class.</summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <typeparam name="TWork">The work. It is registered as a scoped service.</typeparam>
    /// <param name="name">The name, which is also that of the settings.</param>
    [RequiresUnreferencedCode(MessageJson.Reflection)]
    [RequiresDynamicCode(MessageJson.Reflection)]
    public OptionsBuilder<DistributedQueueSettings> AddQueueConsumer<
        T, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(string name)
        where TWork : class, IQueueWork<T> => Services.AddQueueConsumer<T, TWork>(name);

    /// <summary>Processes the messages of a queue with a class and a source-generated JSON format.</summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <typeparam name="TWork">The work. It is registered as a scoped service.</typeparam>
    /// <param name="name">The name, which is also that of the settings.</param>
    /// <param name="format">The JSON format, such as <c>ShopJson.Default.Order</c>.</param>
    public OptionsBuilder<DistributedQueueSettings> AddQueueConsumer<
        T, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(string name, JsonTypeInfo<T> format)
        where TWork : class, IQueueWork<T> => Services.AddQueueConsumer<T, TWork>(name, format);
}
