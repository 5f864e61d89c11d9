using Keelson.Controllers.Cloud;
using Microsoft.Extensions.Logging;

namespace Keelson.Hosting.ControlPlane;

/// <summary>The configuration of a cloud provider, which may change while the master runs.</summary>
internal interface ICloudSource
{
    /// <exception cref="IOException">The configuration cannot be read, or is invalid.</exception>
    void Check();

    /// <summary>Returns the provider for one leader term. The caller disposes of it.</summary>
    /// <inheritdoc cref="Check" path="/exception"/>
    ICloudProvider Open(ILogger logger);
}
