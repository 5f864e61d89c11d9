using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Tests.Membership;

/// <summary>Begins a store as releases without generations did, which must be able to open it again.</summary>
internal static class EarlierIdentity
{
    /// <summary>Returns the directory.</summary>
    public static string WriteTo(string directory)
    {
        using IOwnedDisk disk = RealDisk.Open(directory);
        IdentityFile.Write(disk, MemberOrigin.Of(new StoreServerOptions()));
        return directory;
    }
}
