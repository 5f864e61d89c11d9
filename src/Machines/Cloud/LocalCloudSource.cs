using Keelson.Controllers.Cloud;
using Keelson.Hosting.ControlPlane;
using Microsoft.Extensions.Logging;

namespace Keelson.Machines.Cloud;

/// <summary>The file of <c>--cloud-config</c>.</summary>
internal sealed class LocalCloudSource(string path) : ICloudSource
{
    public void Check() => _ = CloudFile.Read(path);

    public ICloudProvider Open(ILogger logger) => new LocalCloud(path, logger);
}
