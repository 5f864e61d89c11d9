namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// Chooses at random, so that concurrent writers rarely collide. The lowest numbers are allocated last, because users
/// name those in manifests (Kubernetes enhancements 3070 and 3668).
/// </summary>
/// <param name="Count">The numbers are those from 0 to below this.</param>
/// <param name="Reserved">How many of the lowest are allocated last.</param>
internal readonly record struct FreeNumbers(int Count, int Reserved)
{
    private const int ReservedMin = 16;

    /// <summary>kubernetes, pkg/registry/core/service/ipallocator: calculateRangeOffset.</summary>
    /// <param name="size">The size of the whole network.</param>
    public static FreeNumbers OfAddresses(int count, int size) => Of(count, size / 16, 256);

    /// <summary>kubernetes, pkg/registry/core/service/portallocator: calculateRangeOffset.</summary>
    public static FreeNumbers OfPorts(int count) => Of(count, count / 32, 128);

    /// <summary>Null if all are taken.</summary>
    /// <param name="random">Any number that is not negative.</param>
    /// <param name="isTaken">Called for one number after another.</param>
    public int? Choose(int random, Func<int, bool> isTaken) =>
        Search(Reserved, Count - Reserved, random, isTaken) ?? Search(0, Reserved, random, isTaken);

    private static FreeNumbers Of(int count, int share, int reservedMax) =>
        new(count, count <= ReservedMin ? 0 : Math.Clamp(share, ReservedMin, reservedMax));

    private static int? Search(int first, int count, long random, Func<int, bool> isTaken)
    {
        for (int step = 0; step < count; step++)
        {
            int number = first + (int)((random + step) % count);
            if (!isTaken(number))
            {
                return number;
            }
        }

        return null;
    }
}
