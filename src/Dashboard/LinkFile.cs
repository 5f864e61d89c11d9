using System.Net;

namespace Keelson.Dashboard;

/// <summary>
/// A page that leads to a link, in a folder that only this user can read. A browser is started with it, because every
/// user of a machine can read the arguments of a process, and so would get the link's token.
/// </summary>
internal sealed class LinkFile : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("keelson-dashboard-").FullName;

    private LinkFile()
    {
    }

    public string Path => System.IO.Path.Combine(_folder, "open.html");

    /// <exception cref="IOException">The temporary directory takes no file.</exception>
    public static LinkFile Create(Uri link)
    {
        var file = new LinkFile();
        string target = WebUtility.HtmlEncode(link.AbsoluteUri);
        File.WriteAllText(file.Path, $"""
            <!doctype html>
            <title>Keelson</title>
            <meta http-equiv="refresh" content="0; url={target}">
            <a href="{target}">Open the dashboard</a>
            """);
        return file;
    }

    public void Dispose()
    {
        // The system may have cleaned its temporary directory meanwhile.
        if (Directory.Exists(_folder))
        {
            File.Delete(Path);
            Directory.Delete(_folder);
        }
    }
}
