using System.ComponentModel;

namespace Keelson.Store;

/// <summary>
/// A <c>switch</c> statement converts a revision or a lease's id to <see cref="long"/> before it looks at its cases.
/// This lets <c>case { Value: > 1 }</c> compile all the same.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NumberPatterns
{
    extension(long number)
    {
        /// <summary>The number itself.</summary>
        [EditorBrowsable(EditorBrowsableState.Never)]
        public long Value => number;
    }
}
