using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Keelson.Base;

/// <summary>
/// Assertions that can fail only through a bug or damaged memory. They are always enabled, also in production, because
/// a store that continues after a broken invariant spreads the damage.
/// </summary>
internal static class Invariant
{
    /// <summary>Stops the caller when <paramref name="condition"/> is false.</summary>
    /// <exception cref="InvariantException">The condition is false.</exception>
    public static void Require(
        [DoesNotReturnIf(false)] bool condition,
        [CallerArgumentExpression(nameof(condition))] string fact = "")
    {
        if (!condition)
        {
            Fail(fact);
        }
    }

    [DoesNotReturn]
    public static void Fail(string fact) => throw new InvariantException(fact);
}
