using System.Numerics;

namespace Keelson.Simulation.World;

/// <summary>
/// A random duration with a minimum, a mean and an exponential tail, like service times. Uses integers only, so that
/// the numbers are the same on every processor.
/// </summary>
/// <param name="Min">Minimum in microseconds.</param>
/// <param name="Mean">Mean in microseconds; must exceed <paramref name="Min"/>.</param>
internal readonly record struct Distribution(long Min, long Mean)
{
    private const int FractionBits = 16;
    private const int HalfLivesMax = 20;

    public long Draw(SeededRandom random)
    {
        ulong drawn = random.Next();
        // The number of leading zeros has a geometric distribution, and the fraction smooths it. The mean of their sum
        // is 1.5.
        long halfLives = Math.Min(BitOperations.LeadingZeroCount(drawn | 1), HalfLivesMax);
        long fraction = (long)(random.Next() >> (64 - FractionBits));
        long scaled = (halfLives << FractionBits) + fraction;
        return Min + ((Mean - Min) * scaled * 2 / 3 >> FractionBits);
    }
}
