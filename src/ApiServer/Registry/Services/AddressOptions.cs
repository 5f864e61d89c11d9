using Keelson.ApiServer.Addresses;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.Registry.Services;

/// <param name="Ranges">The networks of the default ServiceCIDR, in canonical form.</param>
/// <param name="NodePorts">The ports that services can have on nodes.</param>
/// <param name="Random">Chooses among free addresses and ports.</param>
/// <param name="Transformer">Encrypts services and addresses, if they are to be.</param>
internal sealed record AddressOptions(
    IReadOnlyList<string> Ranges, PortRange NodePorts, RandomNames Random, IValueTransformer Transformer);
