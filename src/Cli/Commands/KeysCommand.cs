using Keelson.Store;
using Keelson.Tools.Keys;
using Keelson.Tools.Keys.Lines;
using Keelson.Tools.Keys.Sources;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson keys</c>: looks into a store of any kind. Unlike the other commands it runs on Windows and macOS too, so
/// nothing on its path may need Linux.
/// </summary>
internal static class KeysCommand
{
    public const string Name = "keys";

    private const string RevisionHelp = "Read this earlier revision of the store's history.";

    public static Command Create() => new(Name, "Get, list, watch, export and import the keys of a store")
    {
        OfGet(), OfList(), OfWatch(), OfExport(), OfImport(),
    };

    private static Command OfGet()
    {
        var key = new Argument<string>("key") { Description = @"The key, with escapes such as \\ and \xff." };
        Option<long> revision = KeySourceFlags.RevisionFlag("--rev", RevisionHelp);
        Option<string> format = KeySourceFlags.Format("text", "jsonl", "raw");
        var command = new Command("get", "Print the value of a key; exit with 3 if there is none") { revision, format };
        var source = new KeySourceFlags(command);
        command.Add(key);
        command.SetAction((flags, _) => KeysRunner.RunAsync(stop =>
        {
            Bytes wanted = KeySourceFlags.ParseKey(flags.GetRequiredValue(key));
            if (wanted.IsEmpty)
            {
                throw new FormatException("expected a key, found an empty argument: is a variable not set?");
            }

            return source.UseAsync(
                flags,
                store => new KeyPrinter(store, LineOutput.OfProcess(), KeySourceFlags.FormatOf(flags, format))
                    .GetAsync(wanted, KeySourceFlags.RevisionOf(flags, revision), stop),
                stop);
        }));
        return command.WithExamples("""
            # Print a value of a program's store
            keelson keys get ./my-store ships/beagle

            # Print what it was ninety minutes ago
            keelson keys get ./my-backup ships/beagle --at 90m
            """);
    }

    private static Command OfList()
    {
        Option<string> prefix = KeySourceFlags.Prefix();
        Option<bool> keysOnly = Define.Switch("--keys-only", "Leave the values out.");
        Option<long> revision = KeySourceFlags.RevisionFlag("--rev", RevisionHelp);
        Option<string> format = KeySourceFlags.Format("text", "jsonl");
        var command = new Command("list", "Print keys and values in order") { prefix, keysOnly, revision, format };
        var source = new KeySourceFlags(command);
        command.SetAction((flags, _) => KeysRunner.RunAsync(stop =>
        {
            RangeQuery query = QueryOf(flags, prefix, revision) with { KeysOnly = flags.GetValue(keysOnly) };
            Task ListAsync(OpenedStore store) =>
                new KeyPrinter(store, LineOutput.OfProcess(), KeySourceFlags.FormatOf(flags, format))
                    .ListAsync(query, stop);
            return source.UseAsync(flags, store => ToolRunner.SucceedAsync(ListAsync(store)), stop);
        }));
        return command.WithExamples("""
            # List some keys of a server
            keelson keys list http://127.0.0.1:2379 --prefix ships/
            """);
    }

    private static Command OfWatch()
    {
        Option<string> prefix = KeySourceFlags.Prefix();
        Option<long> from = KeySourceFlags.RevisionFlag("--from", "First revision to print. Defaults to the next.");
        Option<string> format = KeySourceFlags.Format("text", "jsonl");
        var command = new Command("watch", "Print changes until Ctrl+C, or the history of a closed store")
        {
            prefix, from, format,
        };
        var source = new KeySourceFlags(command);
        command.SetAction((flags, _) => KeysRunner.RunAsync(stop =>
        {
            RangeQuery query = QueryOf(flags, prefix, from);
            Task WatchAsync(OpenedStore store) =>
                new ChangePrinter(store, LineOutput.OfProcess(), KeySourceFlags.FormatOf(flags, format))
                    .RunAsync(query.Keys, query.Revision, stop);
            return source.UseAsync(flags, store => ToolRunner.SucceedAsync(WatchAsync(store)), stop);
        }));
        return command;
    }

    private static Command OfExport()
    {
        var file = new Argument<string>("file")
        {
            Description = "New file to write, or - for standard output.",
            DefaultValueFactory = static _ => ImportFile.StandardStream,
        };
        Option<string> prefix = KeySourceFlags.Prefix();
        Option<long> revision = KeySourceFlags.RevisionFlag("--rev", RevisionHelp);
        Option<string> format = KeySourceFlags.Format("jsonl", "text");
        var command = new Command("export", "Write keys, values and leases as of one revision")
        {
            prefix, revision, format,
        };
        var source = new KeySourceFlags(command);
        command.Add(file);
        command.SetAction((flags, _) => KeysRunner.RunAsync(stop =>
        {
            RangeQuery query = QueryOf(flags, prefix, revision);
            string path = flags.GetRequiredValue(file);
            if (path != ImportFile.StandardStream)
            {
                ExportFile.RequireNew(path);
            }

            async Task<int> ExportAsync(OpenedStore store)
            {
                Task<string> WriteAsync(LineOutput output) =>
                    new KeyPrinter(store, output, KeySourceFlags.FormatOf(flags, format)).ExportAsync(query, stop);
                await Console.Error.WriteLineAsync(path == ImportFile.StandardStream
                    ? await WriteAsync(LineOutput.OfProcess())
                    : await ExportFile.WriteAsync(path, WriteAsync), CancellationToken.None);
                return ExitCode.Success;
            }

            return source.UseAsync(flags, ExportAsync, stop);
        }));
        return command.WithExamples("""
            # Take some keys out of a snapshot
            keelson keys export snapshot.db ships.jsonl --prefix ships/
            """);
    }

    private static Command OfImport()
    {
        var store = new Argument<string>("store")
        {
            Description = "A store's directory, closed, new or of a running program; a server's address; or a "
                + "connection string.",
        };
        var file = new Argument<string>("file") { Description = "File to read, or - for standard input." };
        Option<string> format = KeySourceFlags.Format("jsonl", "text");
        var command = new Command("import", "Put the keys of an export, replacing those that exist")
        {
            store, file, format,
        };
        command.SetAction((flags, _) => KeysRunner.RunAsync(async stop =>
        {
            await ImportFile.RunAsync(
                KeySourceFlags.ParseStore(flags.GetRequiredValue(store)),
                flags.GetRequiredValue(file),
                KeySourceFlags.FormatOf(flags, format),
                stop);
            return ExitCode.Success;
        }));
        return command;
    }

    private static RangeQuery QueryOf(ParseResult flags, Option<string> prefix, Option<long> revision) => new()
    {
        Keys = KeyRange.Prefix(KeySourceFlags.ParseKey(flags.GetRequiredValue(prefix))),
        Revision = KeySourceFlags.RevisionOf(flags, revision),
    };
}
