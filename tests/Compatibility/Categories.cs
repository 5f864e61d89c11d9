// These tests start hundreds of processes. Only those with the category System run on the .NET runtime too.
[assembly: Category("Native")]
