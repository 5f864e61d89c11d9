using System.Globalization;
using Keelson.Base.Net;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.StoreServer;

namespace Keelson.Machines.Status;

/// <summary>How far a master's continuous backup is behind. A file could not say that on a full disk.</summary>
internal sealed record BackupLag(string Place, double Seconds)
{
    private const int SecondsMax = 30;

    /// <summary>Null if there is no such backup, or the store does not respond, which is reported elsewhere.</summary>
    public static async Task<BackupLag?> ReadAsync(string directory, TimeSpan timeout)
    {
        if (HintFile.ContinuousBackup.Read(directory) is not [var place])
        {
            return null;
        }

        using SocketsHttpHandler handler = new SocketsHttpHandler()
            .DialWith((_, stop) => UnixDialer.ConnectAsync(StoreMembers.SocketIn(directory), stop));
        using var client = new HttpClient(handler) { Timeout = timeout };
        try
        {
            string page = await client.GetStringAsync(new Uri("http://localhost/metrics"));
            return page.Split('\n').Select(static line => line.Split(' '))
                .Where(static words => words is [StoreNode.BackupLagMetric, _])
                .Select(words => new BackupLag(place, double.Parse(words[1], CultureInfo.InvariantCulture)))
                .FirstOrDefault();
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }

    public Finding Diagnose()
    {
        string text = $"continuous, in {Place}; a restore from it would lose {Math.Ceiling(Seconds)} s now";
        return Seconds <= SecondsMax
            ? Finding.Ok("backups", text)
            : Finding.Warn("backups", text, "unless a failure is shown, it is slow or writes a new base: check again");
    }
}
