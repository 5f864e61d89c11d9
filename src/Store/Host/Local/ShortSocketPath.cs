using System.Text;
using Keelson.Base;
using Keelson.Base.Tasks;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Local;

/// <summary>
/// A name of a socket's file that fits into a socket's address, however long its path is. It is needed only for the
/// moment of binding or connecting.
/// </summary>
internal sealed class ShortSocketPath : IDisposable
{
    /// <summary>sun_path has 104 bytes on macOS and 108 on Linux, with the zero at its end (unix(7)).</summary>
    private const int BytesMax = 103;

    private readonly SafeFileHandle? _folder;
    private readonly DirectoryInfo? _temporary;

    public ShortSocketPath(string path)
    {
        (string folder, string name) = (Path.GetDirectoryName(path)!, Path.GetFileName(path));
        if (Encoding.UTF8.GetByteCount(path) <= BytesMax)
        {
            Text = path;
        }
        else if (Platform.UsesLinuxCalls)
        {
            // This needs no temporary folder, which many containers lack.
            _folder = DurableFiles.OpenDirectory(folder);
            Text = $"/proc/self/fd/{_folder.DangerousGetHandle()}/{name}";
        }
        else
        {
            _temporary = TemporaryFolder.Create("keelson-");
            string link = Path.Combine(_temporary.FullName, "to");
            Text = Path.Combine(link, name);
            try
            {
                RequireShort(Text);
                Directory.CreateSymbolicLink(link, folder);
            }
            catch
            {
                Dispose();
                throw;
            }
        }
    }

    public string Text { get; }

    public void Dispose()
    {
        _folder?.Dispose();
        // This removes the link, and does not follow it.
        _temporary?.Delete(recursive: true);
    }

    private static void RequireShort(string path)
    {
        if (Encoding.UTF8.GetByteCount(path) > BytesMax)
        {
            throw new IOException(
                $"expected a socket's path of at most {BytesMax} bytes, found {path}: name a shorter one in TMPDIR");
        }
    }
}
