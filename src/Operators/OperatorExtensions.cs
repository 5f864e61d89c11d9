using Keelson.Client.Caches;
using Keelson.Client.Events;
using Keelson.Operators.Running;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Keelson.Operators;

/// <summary>Adds an operator to a host.</summary>
public static class OperatorExtensions
{
    /// <summary>
    /// Adds a hosted operator. Reconcilers can ask for <see cref="ApiClient"/>, <see cref="TimeProvider"/>,
    /// <see cref="EventRecorder"/>, and the <see cref="ILister{T}"/> of each kind that the builder names.
    /// </summary>
    /// <param name="name">A DNS subdomain: the name of its Lease, and the source of its events.</param>
    /// <exception cref="ArgumentException">The name is invalid, or the host has another operator.</exception>
    public static OperatorBuilder AddOperator(
        this IServiceCollection services, string name, Action<OperatorOptions>? configure = null)
    {
        var model = services.FirstOrDefault(static service => service.ServiceType == typeof(OperatorModel))
            ?.ImplementationInstance as OperatorModel ?? Register(services, name);
        if (model.Name != name)
        {
            throw new ArgumentException(
                $"this host has the operator \"{model.Name}\"; add the controllers of \"{name}\" to it", nameof(name));
        }

        services.Configure(configure ?? (static _ => { }));
        return new OperatorBuilder(services, model);
    }

    private static OperatorModel Register(IServiceCollection services, string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (Names.FaultsOfSubdomain(name) is [var fault, ..])
        {
            throw new ArgumentException($"\"{name}\": {fault}", nameof(name));
        }

        var model = new OperatorModel(name);
        services.AddSingleton(model);
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(static provider => ApiClient
            .FromKubeconfig(provider.GetRequiredService<IOptions<OperatorOptions>>().Value.Kubeconfig));
        services.TryAddSingleton(provider => new EventRecorder(
            provider.GetRequiredService<ApiClient>(),
            new() { Component = name },
            provider.GetRequiredService<TimeProvider>(),
            new DetailLogger(provider.GetRequiredService<ILogger<EventRecorder>>())));
        services.AddSingleton(provider => new OperatorCaches(provider, model));
        services.AddHostedService(provider => new OperatorService(provider, model));
        return model;
    }
}
