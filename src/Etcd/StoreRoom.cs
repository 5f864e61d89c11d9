using System.Runtime.InteropServices;

namespace Keelson.Etcd;

/// <summary>A store's use of its quota and disk.</summary>
/// <param name="QuotaBytes">Zero for none.</param>
/// <param name="DiskAvailableBytes">
/// Beyond the store's reserve; negative when that is in use. The largest number if the other members are a majority
/// with room, and the smallest if they leave the store without one.
/// </param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct StoreRoom(long UsedBytes, long QuotaBytes, long DiskAvailableBytes);
