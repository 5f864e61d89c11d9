using Keelson.Hosting.Local;
using Keelson.Machines.Status;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson certificates</c>: what expires when. It reads files, so the machine need not run.</summary>
internal static class CertificatesCommand
{
    public static Command Create()
    {
        Option<string> directory = Define.DataDirectory();
        var command = new Command("certificates", "Show when this machine's certificates expire") { directory };
        command.SetAction((flags, _) => ToolRunner.RunAsync(() => RunAsync(flags.FindDataDirectory(directory))));
        return command;
    }

    /// <summary>The earliest first.</summary>
    internal static IEnumerable<string> Format(IReadOnlyList<CertificateFacts> certificates, DateTimeOffset now)
    {
        int width = certificates.Max(static each => each.Name.Length) + 2;
        string Row(string name, string rest) => name.PadRight(width) + rest;
        return certificates.OrderBy(static each => each.End)
            .Select(each => Row(each.Name, each.Error is { } error
                ? $"cannot be read: {error}"
                : $"{each.End:yyyy-MM-dd}  {DaysLeft(each, now),-11}{(each.RenewsItself ? "automatic" : "none")}"))
            .Prepend(Row("FILE", "EXPIRES     DAYS LEFT  RENEWAL"));
    }

    private static string DaysLeft(CertificateFacts certificate, DateTimeOffset now) =>
        now >= certificate.End ? "expired" : $"{(certificate.End - now).Days}";

    private static async Task<int> RunAsync(string directory)
    {
        IReadOnlyList<CertificateFacts> all = CertificateSurvey.Read(
            directory, MachineDirectory.Read(directory), MachineDirectory.ReadSettings(directory));
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        await Console.Out.WriteLineAsync(string.Join('\n', Format(all, now)));
        if (all.All(each => each.Error is null && now < each.End))
        {
            return ExitCode.Success;
        }

        await Console.Error.WriteLineAsync("Not all of them can be used: `keelson status` says what to do.");
        return ExitCode.Failure;
    }
}
