using Keelson.Store;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Keelson.SignalR;

/// <summary>Registers the backplane in a program that uses SignalR.</summary>
public static class KeelsonBackplaneExtensions
{
    /// <summary>
    /// Makes each hub reach the clients of all instances that share the container's <see cref="IKeelsonStore"/>.
    /// </summary>
    /// <param name="builder">SignalR; the container must have a store.</param>
    /// <param name="configure">Changes the options.</param>
    public static ISignalRServerBuilder AddKeelsonBackplane(
        this ISignalRServerBuilder builder, Action<KeelsonBackplaneOptions>? configure = null)
    {
        builder.Services.AddOptions<KeelsonBackplaneOptions>()
            .Configure(configure ?? (static _ => { }))
            .Validate(
                static options => !string.IsNullOrEmpty(options.Prefix),
                $"{nameof(KeelsonBackplaneOptions.Prefix)}: expected a text such as signalr/, found nothing")
            .Validate(
                static options => options is { QueueBytesMax: > 0, HistoryWarningBytes: > 0 },
                $"{nameof(KeelsonBackplaneOptions.QueueBytesMax)} and "
                + $"{nameof(KeelsonBackplaneOptions.HistoryWarningBytes)}: expected sizes above zero, found another");
        builder.Services.TryAddSingleton<BackplaneService>();
        builder.Services.AddHostedService(static provider => provider.GetRequiredService<BackplaneService>());
        builder.Services.AddSingleton(typeof(HubLifetimeManager<>), typeof(StoreHubLifetime<>));
        return builder;
    }
}
