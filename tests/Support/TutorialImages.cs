using System.Formats.Tar;
using System.Text.RegularExpressions;
using Keelson.Processes;

namespace Keelson.Support;

/// <summary>Archives of the images that the tutorial pulls, for machines without internet.</summary>
public static partial class TutorialImages
{
    /// <summary>Debian's nginx would make the image a hundred times larger, so busybox serves its folder.</summary>
    private const string NginxStandIn = "busybox mkdir -p /usr/share/nginx/html; cd /usr/share/nginx/html; "
        + "echo '<title>Welcome to nginx!</title>' >index.html; trap exit TERM; httpd -f -vv & wait";

    public static void WriteNginx(string path) =>
        TestImage.Write(path, "docker.io/library/nginx:1.28", "/bin/sh", "-c", NginxStandIn);

    /// <param name="path">Where the archive goes.</param>
    /// <param name="program">The real Traefik.</param>
    public static void WriteTraefik(string path, string program) =>
        TestImage.Write(path, "docker.io/library/traefik:v3.7.1", ReadTraefik(program), ["/traefik"]);

    /// <summary>It needs the system's loader and C library.</summary>
    private static byte[] ReadTraefik(string program)
    {
        using var layer = new MemoryStream();
        using (var tar = new TarWriter(layer, TarEntryFormat.Gnu, leaveOpen: true))
        {
            string libraries = Subprocess.Run("ldd", "/bin/sh").RequireSuccess();
            string libc = Library().Matches(libraries).First(static path => path.Value.Contains("/libc.")).Value;
            IEnumerable<string> paths = Library().Matches(libraries).Select(static match => match.Value).Concat(
                ((string[])["libpthread.so.0", "libdl.so.2", "libresolv.so.2"])
                    .Select(name => Path.Combine(Path.GetDirectoryName(libc)!, name)));
            foreach ((string path, string name) in paths.Select(static path => (path, path[1..]))
                .Append((program, "traefik")))
            {
                using FileStream content = File.OpenRead(path);
                tar.WriteEntry(
                    new GnuTarEntry(TarEntryType.RegularFile, name) { DataStream = content, Mode = (UnixFileMode)493 });
            }
        }

        return layer.ToArray();
    }

    [GeneratedRegex(@"/\S+")]
    private static partial Regex Library();
}
