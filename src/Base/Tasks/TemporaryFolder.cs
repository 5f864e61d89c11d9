namespace Keelson.Base.Tasks;

/// <summary>Makes a folder for temporary files, which only this user can enter.</summary>
internal static class TemporaryFolder
{
    /// <exception cref="IOException">It cannot be made. .NET's own message would name no path.</exception>
    public static DirectoryInfo Create(string prefix)
    {
        try
        {
            return Directory.CreateTempSubdirectory(prefix);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"expected a writable folder for temporary files at {Path.GetTempPath()}, found: "
                + $"{exception.GetBaseException().Message.TrimEnd('.')}. Mount one there, or name another in TMPDIR",
                exception);
        }
    }
}
