namespace Keelson.Cli.Flags;

/// <summary>Flags that may be repeated and take lists with commas, and flags that depend on others.</summary>
internal static class FlagLists
{
    public static string[] ReadList(this ParseResult flags, Option<string[]> option) =>
        FlagSet.Split(flags.GetValue(option));

    public static string[] ReadList(this OptionResult? given) =>
        FlagSet.Split(given?.Tokens.Select(static token => token.Value));

    /// <param name="findFault">Says what is wrong with an item; null if nothing is.</param>
    public static Option<string[]> Checking(this Option<string[]> option, Func<string, string?> findFault)
    {
        option.Validators.Add(result =>
        {
            foreach (string item in result.ReadList())
            {
                if (findFault(item) is { } fault)
                {
                    result.AddError($"{option.Name} {item}: {fault}");
                }
            }
        });
        return option;
    }

    /// <summary>The first of the options that the command line has; null if it has none.</summary>
    public static Option? FindGiven(this CommandResult flags, params Option[] options) =>
        Array.Find(options, option => flags.GetResult(option) is { Implicit: false });
}
