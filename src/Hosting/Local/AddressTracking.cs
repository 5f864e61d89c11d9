using System.Net.Sockets;

namespace Keelson.Hosting.Local;

/// <summary>Which changes restart a machine: new contacts in its data directory, and perhaps a new address.</summary>
internal sealed record AddressTracking(string Directory, AddressOrigin Origin)
{
    /// <summary>Those in which the default address is sought.</summary>
    public IReadOnlyList<AddressFamily> Families { get; init; } = AddressChoice.BothFamilies;

    public static AddressTracking Of(string directory, bool hasDefaultAddress) =>
        new(directory, hasDefaultAddress ? AddressOrigin.DefaultRoute : AddressOrigin.Fixed);
}

internal enum AddressOrigin
{
    /// <summary>A flag names the address.</summary>
    Fixed,

    DefaultRoute,

    /// <summary>See <see cref="AddressChoice.Choose"/>.</summary>
    Joined,
}
