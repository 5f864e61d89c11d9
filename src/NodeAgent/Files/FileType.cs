namespace Keelson.NodeAgent.Files;

/// <summary>The type of a file, as in the upper bits of its mode (inode(7)).</summary>
internal enum FileType
{
    CharacterDevice = 0x2000,
    Folder = 0x4000,
    BlockDevice = 0x6000,
    File = 0x8000,
    Link = 0xA000,
    Socket = 0xC000,
}
