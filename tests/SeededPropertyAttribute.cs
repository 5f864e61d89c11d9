namespace Keelson;

/// <summary>
/// A property whose inputs follow from KEELSON_TEST_SEED. Without that they are the same in each run, so that a change
/// fails only for its own faults. `make test-all` draws a new seed, and prints it.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SeededPropertyAttribute : FsCheck.NUnit.PropertyAttribute
{
    /// <summary>The step of SplitMix, FsCheck's generator, which must be odd.</summary>
    private const ulong Gamma = 0x9E3779B97F4A7C15;

    public SeededPropertyAttribute()
    {
        Replay = $"{Environment.GetEnvironmentVariable("KEELSON_TEST_SEED") ?? "1"},{Gamma}";
    }
}
