using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Controllers;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Cloud;

namespace Keelson.Hosting.ControlPlane;

/// <summary>Runs the controllers and their cloud provider for one leader term.</summary>
internal static class ControllerTerm
{
    /// <param name="reader">
    /// For new informers, since old ones may not yet show what other leaders have written. Null without elections.
    /// </param>
    public static async Task RunAsync(
        ControllerHostOptions options, ApiClient? reader, string? cloudConfig, CancellationToken term)
    {
        await using SharedInformers? informers =
            reader is null ? null : Components.CreateInformers(reader, options.Time, options.Logger);
        await using LocalCloud? cloud = cloudConfig is null ? null : new LocalCloud(cloudConfig, options.Logger);
        await using var controllers =
            new ControllerHost(options with { Informers = informers ?? options.Informers, Cloud = cloud });
        await controllers.RunAsync(term);
    }
}
