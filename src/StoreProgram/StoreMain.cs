using Keelson.Cli;

namespace Keelson.StoreProgram;

/// <summary>The entry point of <c>keelson-store</c>: <c>keelson store</c> without the other commands.</summary>
internal static class StoreMain
{
    public static Task<int> Main(string[] args) => StoreEntry.RunAloneAsync(args);
}
