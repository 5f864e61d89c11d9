using Keelson.Client.Caches;
using Keelson.Controllers;
using Keelson.Hosting.Cloud;

namespace Keelson.Hosting.ControlPlane;

/// <summary>Runs the controllers and their cloud provider for one leader term.</summary>
internal static class ControllerTerm
{
    public static async Task RunAsync(ControllerHostOptions options, string? cloudConfig, CancellationToken term)
    {
        await using SharedInformers informers = options.Informers.CreateScope();
        await using LocalCloud? cloud = cloudConfig is null ? null : new LocalCloud(cloudConfig, options.Logger);
        await using var controllers = new ControllerHost(options with { Informers = informers, Cloud = cloud });
        await controllers.RunAsync(term);
    }
}
