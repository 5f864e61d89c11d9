using Keelson.Bench.ScaleOut;
using Keelson.SignalR;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Keelson.Bench.Growth;

/// <summary>SignalR's backplane, with clients on one instance and their sender on another.</summary>
internal static class HubSteps
{
    private const int GroupSize = 10;
    private const string Method = "Hear";

    public static async Task RunAsync(Site site, Meter meter)
    {
        using IHost receiving = await StartAsync(site), sending = await StartAsync(site);
        await CallAsync(
            receiving.Services.GetRequiredService<HubLifetimeManager<Hub>>(),
            sending.Services.GetRequiredService<HubLifetimeManager<Hub>>(),
            meter);
        await Task.WhenAll(receiving.StopAsync(), sending.StopAsync());
    }

    private static Task<IHost> StartAsync(Site site) => new HostBuilder()
        .ConfigureServices(services => services.AddSingleton(site.Store).AddSignalR().AddKeelsonBackplane())
        .StartAsync();

    private static async Task CallAsync(HubLifetimeManager<Hub> near, HubLifetimeManager<Hub> far, Meter meter)
    {
        int count = meter.Size / GroupSize;
        IEnumerable<int> all = Enumerable.Range(0, count);
        CountingConnection[] clients =
            [.. all.Select(static each => new CountingConnection($"c{each}") { UserIdentifier = $"u{each}" })];
        object[] text = ["The parcel has left the depot."];
        await meter.PerItemAsync(
            "a hub's new connections", count, () => Meter.TogetherAsync(all, at => near.OnConnectedAsync(clients[at])));
        await meter.PerItemAsync("AddToGroupAsync", count, () =>
            Meter.TogetherAsync(all, at => far.AddToGroupAsync($"c{at}", $"g{at / GroupSize}")));
        await meter.PerItemAsync("SendAllAsync", count * Meter.Calls, async () =>
        {
            await Meter.TogetherAsync(Enumerable.Range(0, Meter.Calls), _ => far.SendAllAsync(Method, text));
            await near.SendAllAsync(Method, text);
        });
        await meter.PerCallAsync("SendGroupAsync", at => far.SendGroupAsync($"g{at / 100}", Method, text));
        await meter.PerCallAsync("SendUserAsync", at => far.SendUserAsync($"u{at / GroupSize}", Method, text));
        await meter.PerCallAsync(
            "SendConnectionAsync", at => far.SendConnectionAsync($"c{at / GroupSize}", Method, text));
        await meter.PerItemAsync(
            "their end", count, () => Meter.TogetherAsync(all, at => near.OnDisconnectedAsync(clients[at])));
    }
}
