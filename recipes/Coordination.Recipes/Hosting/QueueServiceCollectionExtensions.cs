using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coordination.Recipes;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds queues and their consumers to a host.</summary>
public static class QueueServiceCollectionExtensions
{
    /// <summary>
    /// Adds a <see cref="DistributedQueue{T}"/>, which enqueues messages as JSON with camelCase names. Uses the host's
    /// <see cref="CoordinationClient"/>. With several queues of one type, classes get theirs by
    /// <c>[FromKeyedServices(name)]</c>.
    /// </summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the queue and of its options.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already has this queue.</exception>
    /// <example><code>
    /// builder.Services.AddDistributedQueue&lt;Order&gt;("orders");
    /// ...
    /// app.MapPost("/orders", (Order order, DistributedQueue&lt;Order&gt; orders) => orders.EnqueueAsync(order));
    /// </code></example>
    [RequiresUnreferencedCode(MessageJson.Reflection)]
    [RequiresDynamicCode(MessageJson.Reflection)]
    public static OptionsBuilder<DistributedQueueSettings> AddDistributedQueue<T>(this IServiceCollection services, string name) =>
        services.AddDistributedQueue(name, MessageJson.Of<T>());

    /// <summary>Adds a <see cref="DistributedQueue{T}"/> with a JSON format of the program, for example a source-generated one.</summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the queue and of its options.</param>
    /// <param name="format">The format, such as <c>ShopJson.Default.Order</c>.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already has this queue.</exception>
    public static OptionsBuilder<DistributedQueueSettings> AddDistributedQueue<T>(
        this IServiceCollection services, string name, JsonTypeInfo<T> format)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(format);
        HostedRecipes.RequireNew<DistributedQueue<T>>(services, name);
        services.AddKeyedSingleton(
            name, (provider, _) => new DistributedQueue<T>(provider.GetRequiredKeyedService<DistributedQueue>(name), format));
        services.AddSingleton(provider => provider.GetRequiredKeyedService<DistributedQueue<T>>(name));
        return AddQueue(services, name).AddOptions<DistributedQueueSettings>(name).ValidateOnStart();
    }

    /// <summary>
    /// Adds a hosted service that processes the messages of a queue. When the work returns, the message is deleted. When it fails, the
    /// message is delivered again after a growing delay, and finally becomes a dead letter with the reason. When the host stops, the work
    /// is cancelled, and its message is delivered again without counting the delivery. Uses the host's <see cref="CoordinationClient"/>.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the queue and of its options.</param>
    /// <param name="work">Processes a message, with the services of a new scope.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already consumes this queue.</exception>
    public static OptionsBuilder<DistributedQueueSettings> AddQueueConsumer(
        this IServiceCollection services, string name, Func<IServiceProvider, Delivery, CancellationToken, Task> work)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(work);
        AddQueue(services, name);
        return HostedRecipes.Add<QueueConsumerService, DistributedQueueSettings>(services, name, (provider, settings) =>
            new QueueConsumerService(
                settings.NameOf(name),
                provider.GetRequiredKeyedService<DistributedQueue>(name),
                settings.Concurrency,
                async (delivery, token) =>
                {
                    var scope = provider.CreateAsyncScope();
                    await using var disposal = scope.ConfigureAwait(false);
                    await work(scope.ServiceProvider, delivery, token).ConfigureAwait(false);
                },
                provider.GetRequiredService<ILogger<DistributedQueue>>()));
    }

    /// <summary>
    /// Adds a hosted service that processes the JSON messages of a queue, as <see cref="AddQueueConsumer"/> does. A message that does not
    /// have the type becomes a dead letter.
    /// </summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the queue and of its options.</param>
    /// <param name="work">Processes a message, with the services of a new scope.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already consumes this queue.</exception>
    /// <example><code>
    /// builder.Services.AddQueueConsumer&lt;Order&gt;("orders", (services, order, token) =>
    ///     services.GetRequiredService&lt;Shipping&gt;().ShipAsync(order, token));
    /// </code></example>
    [RequiresUnreferencedCode(MessageJson.Reflection)]
    [RequiresDynamicCode(MessageJson.Reflection)]
    public static OptionsBuilder<DistributedQueueSettings> AddQueueConsumer<T>(
        this IServiceCollection services, string name, Func<IServiceProvider, T, CancellationToken, Task> work) =>
        services.AddQueueConsumer(name, MessageJson.Of<T>(), work);

    /// <summary>Adds a consumer with a JSON format of the program, for example a source-generated one.</summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the queue and of its options.</param>
    /// <param name="format">The format, such as <c>ShopJson.Default.Order</c>.</param>
    /// <param name="work">Processes a message, with the services of a new scope.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already consumes this queue.</exception>
    public static OptionsBuilder<DistributedQueueSettings> AddQueueConsumer<T>(
        this IServiceCollection services, string name, JsonTypeInfo<T> format, Func<IServiceProvider, T, CancellationToken, Task> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        return AddTyped(services, name, format, (provider, message, _, token) => work(provider, message, token));
    }

    /// <summary>Adds a consumer whose work is a class. The class is registered as a scoped service.</summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <typeparam name="TWork">The work.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the queue and of its options.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already consumes this queue.</exception>
    [RequiresUnreferencedCode(MessageJson.Reflection)]
    [RequiresDynamicCode(MessageJson.Reflection)]
    public static OptionsBuilder<DistributedQueueSettings> AddQueueConsumer<
        T, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(
        this IServiceCollection services, string name)
        where TWork : class, IQueueWork<T> =>
        services.AddQueueConsumer<T, TWork>(name, MessageJson.Of<T>());

    /// <summary>Adds a consumer whose work is a class, with a JSON format of the program.</summary>
    /// <typeparam name="T">The type of the messages.</typeparam>
    /// <typeparam name="TWork">The work.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the queue and of its options.</param>
    /// <param name="format">The format, such as <c>ShopJson.Default.Order</c>.</param>
    /// <returns>The options, to configure them in code or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already consumes this queue.</exception>
    public static OptionsBuilder<DistributedQueueSettings> AddQueueConsumer<
        T, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(
        this IServiceCollection services, string name, JsonTypeInfo<T> format)
        where TWork : class, IQueueWork<T>
    {
        ArgumentNullException.ThrowIfNull(services);
        services.TryAddScoped<TWork>();
        return AddTyped(services, name, format, static (provider, message, delivery, token) =>
            provider.GetRequiredService<TWork>().RunAsync(message, delivery, token));
    }

    private static OptionsBuilder<DistributedQueueSettings> AddTyped<T>(
        IServiceCollection services, string name, JsonTypeInfo<T> format, Func<IServiceProvider, T, Delivery, CancellationToken, Task> work)
    {
        ArgumentNullException.ThrowIfNull(format);
        return services.AddQueueConsumer(name, (provider, delivery, token) =>
        {
            T message;
            try
            {
                message = MessageJson.Read(delivery.Body, format);
            }
            catch (JsonException invalid)
            {
                return delivery.RejectAsync($"The message cannot be read as {typeof(T).Name}: {invalid.Message}", token);
            }

            return work(provider, message, delivery, token);
        });
    }

    /// <summary>Adds the queue that the sender and the consumer of a host share.</summary>
    private static IServiceCollection AddQueue(IServiceCollection services, string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<DistributedQueueSettings>, DistributedQueueSettingsValidator>());
        services.TryAddKeyedSingleton(name, (provider, _) =>
        {
            var settings = provider.GetRequiredService<IOptionsMonitor<DistributedQueueSettings>>().Get(name);
            if (settings.Queue is null && name.StartsWith(ShortNames.Queues, StringComparison.Ordinal)
                && provider.GetService<ILogger<DistributedQueue>>() is { } logger)
            {
                ShortNames.LogRepeatedPrefix(logger, settings.NameOf(name), name[ShortNames.Queues.Length..]);
            }

            return new DistributedQueue(
                HostedRecipes.StoreOf(provider), settings.NameOf(name), settings.ToOptions(provider.GetService<TimeProvider>()));
        });
        return services;
    }
}
