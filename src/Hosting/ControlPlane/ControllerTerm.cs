using Keelson.Client.Caches;
using Keelson.Controllers;
using Keelson.Controllers.Cloud;

namespace Keelson.Hosting.ControlPlane;

/// <summary>Runs the controllers and their cloud provider for one leader term.</summary>
internal static class ControllerTerm
{
    public static async Task RunAsync(ControllerHostOptions options, ICloudSource? source, CancellationToken term)
    {
        await using SharedInformers informers = options.Informers.CreateScope();
        ICloudProvider? cloud = source?.Open(options.Logger);
        await using var balancers = cloud as IAsyncDisposable;
        await using var controllers = new ControllerHost(options with { Informers = informers, Cloud = cloud });
        await controllers.RunAsync(term);
    }
}
